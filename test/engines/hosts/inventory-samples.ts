/** Inventories that Ansible reads, as files by path. The source is `hosts`, with or without an extension. */
export const inventorySamples: Record<string, Record<string, string>> = {
  'a folder': {
    'hosts/1-web': '[web]\nweb-1:2201\n',
    'hosts/2-db.yml': 'db: { hosts: { db-1: } }\nall: { hosts: { alone: } }',
    'hosts/3-more/groups': '[prod:children]\nweb\ndb\n[web:vars]\nansible_user=www\n[other]\nweb-1:2202',
    'hosts/4-empty.yml': '',
    'hosts/README.md': 'Notes',
    'hosts/old.bak': 'gone',
    'hosts/.hidden': 'gone',
    'hosts/group_vars/prod.yml': 'ansible_host: 10.0.0.1',
    'group_vars/all.yml': 'ansible_user: outside',
  },
  'variable files': {
    hosts: '[web]\nweb-[1:2]\n[db]\ndb-1',
    'group_vars/web/net/ssh.yml': 'ansible_port: 2222',
    'group_vars/web/old.d/ssh.yml': 'ansible_port: 1',
    'group_vars/web/ssh~': 'ansible_port: 2',
    'group_vars/web.yml': 'ansible_port: 3',
    'group_vars/db.yml': '---\n# nothing yet\n',
    'group_vars/all.yml': [
      'ansible_user: first\nansible_user: second\nbanner: "One line.\nAnother line."',
      'ports: [\n1,\n2\n]\nraw: !unsafe "{{ x }}"\ntext: !!str 1\nsecret: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  00',
    ].join('\n'),
    'host_vars/web-2.json': '{\n\t"ansible_host": "fd00::2"\n}',
  },
  'INI at its edges': {
    'hosts.yml': [
      'localhost ansible_connection=local\n[b]\nx#comment\ny odd-key=1 ansible_user="\'quoted\'"\nr[a:b]n[08:12:2]',
      '[a] # comment\nx\n[a:vars]\nansible_user = "first" # why\nansible_group_priority=5\nsome.key=it\'s',
      '[b:vars]\nansible_user=second\n[windows]\nwin ansible_connection=winrm\n[empty]\n',
    ].join('\r\n'),
  },
  'YAML at its edges': {
    'hosts.yaml': [
      'base: { vars: &base { ansible_port: 2200 } }\nversion: 2\nweb:\n  owner: ops\n  children: db\n  hosts:',
      ...Array.from({ length: 150 }, (_, i) => `    web-${i}: { <<: *base }`),
      'db: { hosts: db-1 }',
    ].join('\n'),
  },
  TOML: {
    'hosts.toml':
      '[prod]\nchildren = ["web"]\nvars = { ansible_user = "ops" }\n[web.hosts]\n"w[1:2]" = { ansible_port = 23 }',
  },
  'a script and a plugin': {
    'hosts/1-script': `#!/bin/sh\necho '{"web":["a"],"_meta":{"hostvars":{"a":{"ansible_host":"10.0.0.9","tier":"x"}}}}'`,
    'hosts/2-groups.yml': 'plugin: constructed\nkeyed_groups: [{ key: tier, prefix: tier }]',
    'hosts/3-static': 'b',
  },
};
