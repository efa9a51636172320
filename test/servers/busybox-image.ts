import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

export const busyboxImage = 'homeostat-test/busybox';

const script = `docker inspect ${busyboxImage} >/dev/null 2>&1 && exit
root=$(mktemp -d); mkdir $root/bin $root/tmp; cp "$(command -v busybox)" $root/bin
for name in $(busybox --list | grep -vx busybox); do ln -s busybox $root/bin/$name; done
tar -C $root -c . | docker import --change 'ENV PATH=/bin' - ${busyboxImage}; rm -r $root`;

/** Builds the image from this machine's static `busybox`, unless the engine has it. */
export const buildBusyboxImage = (env = process.env) => promisify(execFile)('sh', ['-ec', script], { env });
