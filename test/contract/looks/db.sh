# A PostgreSQL whose login is only in files, and which asks every client for the password.
set -e
echo owner >/tmp/user
echo placed-in-a-file >/tmp/password
initdb --no-sync --auth=md5 --username=owner --pwfile=/tmp/password >/dev/null
echo 'host all all samenet md5' >>"$PGDATA/pg_hba.conf"
printf '%s\n' 'create database invoices' "alter database invoices set lock_timeout = '1h'" | postgres --single postgres >/dev/null
echo 'create table accounts (id int primary key, note text); insert into accounts values (1)' | postgres --single invoices >/dev/null
exec postgres -c 'listen_addresses=*' -c unix_socket_directories=/tmp -c jit=off
