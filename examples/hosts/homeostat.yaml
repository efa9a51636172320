# Operates the hosts that ./up starts:   ./bin/homeostat run --config examples/hosts/homeostat.yaml
# After a change under `integrations`, run ./up again: it installs what `homeostat hosts setup` prints.
version: 1
cluster: { id: shop-hosts }
stateDir: ./.homeostat
policy: ./policy.yaml

integrations:
  - kind: hosts
    hosts:
      - { name: host-1, address: 172.28.9.11 }
      - { name: host-2, address: 172.28.9.12 }
      - { name: host-3, address: 172.28.9.13 }
    user: homeostat
    identityFile: ./.run/key
    knownHostsFile: ./.run/known_hosts
    sshConfig: /dev/null                  # the example ignores your ~/.ssh/config
    reboot: true
    units:
      - { name: shop, probe: { http: "http://127.0.0.1:8080/" }, startTimeout: 15s }
    packages: { install: true }

api: { host: 127.0.0.1, port: 7070 }
