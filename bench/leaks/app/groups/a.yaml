services:
  catalog:
    <<: *web
    image: team/catalog:1.0
    command: python -m gunicorn -b :8000 catalog:app
    environment: { MEMCACHED: "catalog-cache:11211" }
    networks: [catalog]
    depends_on: [catalog-cache]
  catalog-cache:
    <<: *base
    image: team/memcached:1.6
    user: memcache
    command: memcached -m 64 -t 2
    mem_limit: 80m
    networks: [catalog]
  downloads:
    <<: *web
    image: team/downloads:1.0
    command: node downloads.js
    mem_limit: 320m
    ulimits: { nofile: 1024 }
    networks: [downloads]
  exports:
    <<: *web
    image: team/exports:1.0
    command: python -m gunicorn -b :8000 exports:app
    environment: { PARTS_PER_EXPORT: "1500" }
    volumes: [*usr, "exports:/data"]
    networks: [exports]
  members:
    <<: *web
    image: team/members:1.0
    command: python -m gunicorn -b :8000 members:app
    volumes: [*usr, "members:/data"]
    networks: [members]
  orders:
    <<: *web
    image: team/orders:1.0
    command: python -m gunicorn -b :8000 orders:app
    environment: { DB_HOST: orders-db, DB_PASSWORD: app }
    mem_limit: 128m
    deploy: { replicas: 2 }
    networks: [orders]
    depends_on: [orders-db]
  orders-db:
    <<: *postgres
    volumes: [*usr, "orders-db:/data"]
    networks: [orders]
  tasks:
    <<: *web
    image: team/tasks:1.0
    command: python tasks.py
    mem_limit: 128m
    networks: [tasks]
volumes:
  orders-db: {}
  exports: { driver_opts: { type: none, o: bind, device: "@FOLDER@/disks/exports" } }
  members: { driver_opts: { type: none, o: bind, device: "@FOLDER@/disks/members" } }
networks:
  catalog: { ipam: { config: [{ subnet: "@BLOCK@.0/27" }] } }
  downloads: { ipam: { config: [{ subnet: "@BLOCK@.32/27" }] } }
  exports: { ipam: { config: [{ subnet: "@BLOCK@.64/27" }] } }
  members: { ipam: { config: [{ subnet: "@BLOCK@.96/27" }] } }
  orders: { ipam: { config: [{ subnet: "@BLOCK@.128/27" }] } }
  tasks: { ipam: { config: [{ subnet: "@BLOCK@.160/27" }] } }
