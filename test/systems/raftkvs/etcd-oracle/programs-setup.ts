import { spawnSync } from 'node:child_process';

export function setup(): void {
  for (const program of ['etcd', 'etcdctl'])
    if (spawnSync(program, ['--help']).error !== undefined)
      throw new Error(
        `${program} is not on the PATH. On Debian, run: apt-get install etcd-server etcd-client`,
      );
}
