services:
  audit:
    <<: *web
    image: team/audit:1.0
    command: python audit.py
    environment: { LOG_BYTES: "24000000", LOG_BACKUPS: "3" }
    mem_limit: 112m
    volumes: [*usr, "audit:/data"]
    networks: [audit]
  builds:
    <<: *web
    image: team/builds:1.0
    command: python builds.py
    mem_limit: 128m
    pids_limit: 512
    networks: [builds]
  dashboards:
    <<: *web
    image: team/dashboards:1.0
    command: node dashboards.js
    environment: { DATABASE_URL: "postgres://app:app@dashboards-db/app", POOL_SIZE: "40" }
    networks: [dashboards]
    depends_on: [dashboards-db]
  dashboards-db:
    <<: *postgres
    command: postgres -c max_connections=50
    mem_limit: 256m
    volumes: [*usr, "dashboards-db:/data"]
    networks: [dashboards]
  search:
    <<: *web
    image: team/search:1.0
    command: node search.js
    environment: { NODE_OPTIONS: --max-old-space-size=64 }
    mem_limit: 256m
    deploy: { replicas: 2 }
    ulimits: { core: 0 }
    networks: [search]
  stock:
    <<: *web
    image: team/stock:1.0
    command: node stock.js
    environment: { DATABASE_URL: "mysql://app:app@stock-db/app" }
    deploy: { replicas: 2 }
    networks: [stock]
    depends_on: [stock-db]
  stock-db:
    <<: *base
    image: team/mariadb:10.11
    user: mysql
    entrypoint: [sh, /app/mariadb.sh]
    command: mariadbd --innodb-buffer-pool-size=32M
    environment: { MARIADB_PASSWORD: app }
    mem_limit: 640m
    volumes: [*usr, "stock-db:/data"]
    healthcheck: { <<: *check, test: [CMD, mariadb, -h127.0.0.1, -uapp, -papp, -e, select 1] }
    networks: [stock]
  uploads:
    <<: *web
    image: team/uploads:1.0
    command: node uploads.js
    mem_limit: 256m
    tmpfs: ["/tmp:size=64m,mode=1777"]
    networks: [uploads]
volumes:
  dashboards-db: {}
  stock-db: {}
  audit: { driver_opts: { type: none, o: bind, device: "@FOLDER@/disks/audit" } }
networks:
  audit: { ipam: { config: [{ subnet: "@BLOCK@.0/27" }] } }
  builds: { ipam: { config: [{ subnet: "@BLOCK@.32/27" }] } }
  dashboards: { ipam: { config: [{ subnet: "@BLOCK@.64/27" }] } }
  search: { ipam: { config: [{ subnet: "@BLOCK@.96/27" }] } }
  stock: { ipam: { config: [{ subnet: "@BLOCK@.128/27" }] } }
  uploads: { ipam: { config: [{ subnet: "@BLOCK@.160/27" }] } }
