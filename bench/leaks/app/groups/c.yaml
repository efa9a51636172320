services:
  accounts:
    <<: *web
    image: team/accounts:1.0
    command: node accounts.js
    environment: { DATABASE_URL: "postgres://app:app@accounts-db/app" }
    networks: [accounts]
    depends_on: [accounts-db]
  accounts-db:
    <<: *postgres
    mem_limit: 192m
    volumes: [*usr, "accounts-db:/data"]
    networks: [accounts]
  graph:
    <<: *web
    image: team/graph:1.0
    command: python -m gunicorn -b :8000 graph:app
    environment: { REDIS_URL: "redis://graph-redis" }
    mem_limit: 128m
    networks: [graph]
    depends_on: [graph-redis]
  graph-redis:
    <<: *base
    image: team/redis:7.0
    user: redis
    command: redis-server --dir /data --protected-mode no --maxmemory 32mb --maxmemory-policy volatile-lru
    mem_limit: 128m
    volumes: [*usr, "graph-redis:/data"]
    healthcheck: { <<: *check, test: [CMD, redis-cli, ping] }
    networks: [graph]
  invoices:
    <<: *web
    image: team/invoices:1.0
    command: python -m gunicorn -b :8000 --workers 2 --max-requests 1200 --max-requests-jitter 50 invoices:app
    mem_limit: 208m
    networks: [invoices]
  links:
    <<: *web
    image: team/links:1.0
    command: python -m gunicorn -b :8000 links:app
    pids_limit: 600
    networks: [links]
  sync:
    <<: *web
    image: team/sync:1.0
    command: node sync.js
    networks: [sync]
  sync-proxy:
    <<: *web
    image: team/nginx:1.22
    command: nginx -c /etc/nginx/nginx.conf -e stderr
    mem_limit: 96m
    volumes: [*usr, "./etc/sync.conf:/etc/nginx/nginx.conf:ro"]
    networks: [sync]
    depends_on: [sync]
  tiles:
    <<: *web
    image: team/tiles:1.0
    command: node tiles.js
    networks: [tiles]
  tiles-proxy:
    <<: *web
    image: team/nginx:1.22
    command: nginx -c /etc/nginx/nginx.conf -e stderr
    volumes: [*usr, "./etc/tiles.conf:/etc/nginx/nginx.conf:ro", "tiles:/data"]
    networks: [tiles]
    depends_on: [tiles]
volumes:
  accounts-db: {}
  graph-redis: {}
  tiles: { driver_opts: { type: none, o: bind, device: "@FOLDER@/disks/tiles" } }
networks:
  accounts: { ipam: { config: [{ subnet: "@BLOCK@.0/27" }] } }
  graph: { ipam: { config: [{ subnet: "@BLOCK@.32/27" }] } }
  invoices: { ipam: { config: [{ subnet: "@BLOCK@.64/27" }] } }
  links: { ipam: { config: [{ subnet: "@BLOCK@.96/27" }] } }
  sync: { ipam: { config: [{ subnet: "@BLOCK@.128/27" }] } }
  tiles: { ipam: { config: [{ subnet: "@BLOCK@.160/27" }] } }
