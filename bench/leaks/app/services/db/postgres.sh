#!/bin/sh
set -e
if [ ! -d "$PGDATA" ]; then
  initdb -N -A trust -E UTF8 >/dev/null
  echo 'host all all all password' >>"$PGDATA/pg_hba.conf"
  printf '%s\n' "listen_addresses = '*'" "unix_socket_directories = '/tmp'" 'shared_buffers = 32MB' >>"$PGDATA/postgresql.conf"
  printf '%s\n' "create role app login password '$POSTGRES_PASSWORD'" 'create database app owner app' | postgres --single -F postgres >/dev/null
  printf '%s\n' 'create table records as select n as id, n % 20 as region, n * 7 % 500 as amount from generate_series(1, 500) n' \
    'alter table records add primary key (id), owner to app' | postgres --single -F app >/dev/null
fi
exec "$@"
