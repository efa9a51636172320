import type { DebPackage } from './repository.ts';

/** A package with one service, which it restarts as Debian's packages do, and which the configuration does not list. */
export const servicePackage = (name: string, version: string, ...unit: string[]): DebPackage => ({
  name,
  version,
  files: {
    [`lib/systemd/system/${name}.service`]: ['[Service]', ...unit, '[Install]', 'WantedBy=multi-user.target'].join(
      '\n',
    ),
    'DEBIAN/postinst': `#!/bin/sh\nsystemctl enable ${name}; systemctl restart ${name}; true`,
  },
});

export const idleCommand = 'ExecStart=/bin/sleep infinity';
