version: 1
description: MySQL or MariaDB with mysqld_exporter
up: mysql_up
resources:
  - { name: connections, used: mysql_global_status_threads_connected, limit: mysql_global_variables_max_connections }
  - name: memory
    role: ceiling
    used: mysql_global_status_innodb_buffer_pool_bytes_data
    limit: mysql_global_variables_innodb_buffer_pool_size
