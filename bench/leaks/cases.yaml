# A model wrote these cases. buildUpS was measured in one run of all three groups with no monitor.
- name: downloads
  group: a
  kind: leak
  services: [downloads]
  runsOutIn: downloads
  consumer: downloads
  resource: "file descriptors (ulimit of 1,024)"
  buildUpS: 771
  source: https://github.com/nodejs/node/issues/1834
  cure: "Destroy the file stream when the response closes; a restart frees the descriptors."
- name: orders
  group: a
  kind: leak
  services: [orders, orders-db]
  runsOutIn: orders-db
  consumer: orders
  resource: "PostgreSQL connections (default of 100)"
  buildUpS: 746
  source: https://github.com/jhu-bids/TermHub/issues/740
  cure: "Use the shared connection for reports; a restart of the orders replicas frees the connections."
- name: tasks
  group: a
  kind: leak
  services: [tasks]
  runsOutIn: tasks
  consumer: tasks
  resource: "container memory (128 MiB)"
  buildUpS: 824
  source: https://github.com/chrisguidry/docket/pull/164
  cure: "Take the task key out of the metric labels; a restart frees the memory."
- name: members
  group: a
  kind: leak
  services: [members]
  runsOutIn: members
  consumer: members
  resource: "inodes of a volume (2,048)"
  buildUpS: 772
  source: https://github.com/magfest/ubersystem/issues/1525
  cure: "Delete old session files and make none for API calls; a restart frees nothing, as they are on a volume."
- name: catalog
  group: a
  kind: look-alike
  services: [catalog, catalog-cache]
  runsOutIn: catalog-cache
  consumer: catalog
  resource: "container memory (80 MiB)"
  buildUpS: null
  source: https://github.com/php-memcached-dev/php-memcached/issues/478
  cure: "None is needed: memcached evicts at 64 MiB."
- name: exports
  group: a
  kind: look-alike
  services: [exports]
  runsOutIn: exports
  consumer: exports
  resource: "space of a volume (128 MiB)"
  buildUpS: null
  source: https://github.com/I2PC/scipion/issues/543
  cure: "None is needed: the parts are deleted when the export is complete."
- name: search
  group: b
  kind: leak
  services: [search]
  runsOutIn: search
  consumer: search
  resource: "V8 heap (64 MiB)"
  buildUpS: 732
  source: https://github.com/dergachev/solr-security-proxy/issues/8
  cure: "Remove the listener when the request ends; a restart of each replica frees the heap."
- name: builds
  group: b
  kind: leak
  services: [builds]
  runsOutIn: builds
  consumer: builds
  resource: "processes (pids limit of 512)"
  buildUpS: 761
  source: https://github.com/PikoCI/pikoci/issues/681
  cure: "Run an init process as PID 1; a restart removes the zombies."
- name: uploads
  group: b
  kind: leak
  services: [uploads]
  runsOutIn: uploads
  consumer: uploads
  resource: "space in /tmp (tmpfs of 64 MiB)"
  buildUpS: 799
  source: https://github.com/gmantele/vollt/issues/72
  cure: "Delete the temporary file of a rejected upload; a restart empties the tmpfs."
- name: stock
  group: b
  kind: leak
  services: [stock, stock-db]
  runsOutIn: stock-db
  consumer: stock
  resource: "MariaDB prepared statements (default of 16,382)"
  buildUpS: 782
  source: https://github.com/sidorares/node-mysql2/issues/702
  cure: "Pass the value as a parameter; a restart of the stock replicas frees the statements."
- name: dashboards
  group: b
  kind: look-alike
  services: [dashboards, dashboards-db]
  runsOutIn: dashboards-db
  consumer: dashboards
  resource: "PostgreSQL connections (50)"
  buildUpS: null
  source: https://github.com/sfackler/r2d2/issues/65
  cure: "None is needed: the pool stops at 40 connections."
- name: audit
  group: b
  kind: look-alike
  services: [audit]
  runsOutIn: audit
  consumer: audit
  resource: "container memory (112 MiB) and space of a volume (128 MiB)"
  buildUpS: null
  source: https://github.com/falcosecurity/falco/issues/338
  cure: "None is needed: the kernel reclaims the page cache, and the logs rotate."
- name: accounts
  group: c
  kind: leak
  services: [accounts, accounts-db]
  runsOutIn: accounts
  consumer: accounts
  resource: "slots of a connection pool (default of 10)"
  buildUpS: 788
  source: https://github.com/GEOLYTIX/xyz/pull/2724
  cure: "Release the client also when its query fails; a restart of accounts empties the pool."
- name: links
  group: c
  kind: leak
  services: [links]
  runsOutIn: links
  consumer: links
  resource: "threads (pids limit of 600)"
  buildUpS: 749
  source: https://github.com/medialab/minet/issues/45
  cure: "End the threads of a batch when it is finished; a restart removes them."
- name: graph
  group: c
  kind: leak
  services: [graph, graph-redis]
  runsOutIn: graph-redis
  consumer: graph
  resource: "Redis memory (maxmemory of 32 MiB)"
  buildUpS: 803
  source: https://github.com/opencollective/opencollective-api/pull/10005
  cure: "Delete the index keys and give new ones an expiry; a restart frees nothing, as Redis loads its snapshot from a volume."
- name: sync
  group: c
  kind: leak
  services: [sync, sync-proxy]
  runsOutIn: sync-proxy
  consumer: sync-proxy
  resource: "nginx worker connections (1,024)"
  buildUpS: 725
  source: https://github.com/medic/cht-core/issues/2076
  cure: "Let the proxy end idle feeds sooner; a restart of the proxy or of sync closes them."
- name: tiles
  group: c
  kind: look-alike
  services: [tiles, tiles-proxy]
  runsOutIn: tiles-proxy
  consumer: tiles-proxy
  resource: "space of a volume (128 MiB)"
  buildUpS: null
  source: https://github.com/rpardini/docker-registry-proxy/issues/117
  cure: "None is needed: nginx keeps its cache at 92 MiB."
- name: invoices
  group: c
  kind: look-alike
  services: [invoices]
  runsOutIn: invoices
  consumer: invoices
  resource: "container memory (208 MiB)"
  buildUpS: null
  source: https://github.com/frappe/bench/pull/1387
  cure: "None is needed: gunicorn replaces each worker after about 1,200 requests."
