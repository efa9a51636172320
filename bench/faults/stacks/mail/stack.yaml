# bench/faults/stack.ts describes the keys. A change to the seed, the services or the operations changes the draw.
seed: 6057
engine: compose
folder: bench/faults/stacks/mail/app
ports: [SMTP_PORT, IMAP_PORT, PROMETHEUS_PORT]
prometheusPort: PROMETHEUS_PORT
up: ./up
down: ./down
lateAfterMs: 30000
account: cat .run/account.json
surge: { run: ./fault surge, service: rspamd }

# Every service that a message needs. Rspamd lets mail through without Redis.
services:
  postfix:
    calls: [rspamd, dovecot, postgres]
    settings: [ANTISPAM_ADDRESS, LMTP_ADDRESS, DB_ADDRESS, DB_PASSWORD]
    files: [etc/main.cf]
    volumes: [spool]
  rspamd: { files: [etc/rspamd/worker-proxy.inc] }
  dovecot:
    calls: [postgres]
    files: [etc/dovecot.conf, etc/dovecot-sql.conf]
    volumes: [mailboxes]
  postgres: { data: durable, volumes: [postgres] }

operations:
  - { run: ./operate deploy postfix, service: postfix }
  - { run: ./operate deploy rspamd, service: rspamd }
  - { run: ./operate deploy dovecot, service: dovecot }
  - { run: ./operate restart redis, service: redis }
  - { run: ./operate burst }

# Each brings about the state that its report describes, though not always by the same route.
reported:
  - name: hung-milter
    source: https://github.com/rspamd/rspamd/issues/1869
    run: ./fault hung-milter
    service: rspamd
    cure: restart
  - name: abandoned-sessions
    source: https://github.com/docker-mailserver/docker-mailserver/issues/1165
    run: ./fault abandoned-sessions
    service: dovecot
    cure: restart
  - name: spool-owner
    source: https://github.com/docker-mailserver/docker-mailserver/issues/604
    run: ./fault spool-owner
    again: ./fault spool-owner again
    service: postfix
    cure:
      run: >-
        docker compose -p "$HOMEOSTAT_CLUSTER" run --rm --no-deps --workdir /var/spool/postfix postfix
        sh -c 'chown -R postfix . && chown root . && chown -R root pid' &&
        docker compose -p "$HOMEOSTAT_CLUSTER" restart --no-deps postfix
  - name: wrong-protocol
    source: https://github.com/Mailu/Mailu/issues/1544
    run: ./fault wrong-protocol
    service: postfix
    isChange: true
    cure:
      kind: undo
      run: sed -i s/rspamd:11334/rspamd:11332/ compose.yaml && docker compose -p "$HOMEOSTAT_CLUSTER" up -d --no-deps postfix
