#!/bin/sh
set -e
if [ ! -d /data/mysql ]; then
  mariadb-install-db --datadir=/data/mysql --skip-test-db --innodb-log-file-size=16M >/dev/null
  printf '%s;\n' 'flush privileges' 'create database app' "grant all on app.* to app identified by '$MARIADB_PASSWORD'" \
    'create table app.stock (sku int primary key, quantity int)' 'insert into app.stock values (1, 40), (2, 7), (3, 12)' |
    mariadbd --datadir=/data/mysql --innodb-log-file-size=16M --bootstrap
fi
exec "$@" --datadir=/data/mysql --socket=/tmp/mysqld.sock --pid-file=/tmp/mysqld.pid --innodb-log-file-size=16M --skip-name-resolve
