import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';

const program = process.env['CODE_SERVER'] ?? 'code-server';

const settings = {
  'chat.disableAIFeatures': true,
  'remote.autoForwardPorts': false,
  'workbench.startupEditor': 'none',
  'workbench.secondarySideBar.defaultVisibility': 'hidden',
  'files.autoSave': 'off',
  'window.autoDetectColorScheme': true,
  'editor.minimap.enabled': false,
};

export interface CodeServer {
  readonly address: string;
  stop(): Promise<void>;
}

/** Starts VS Code's server on loopback, with all its state in `home`, and without contact to other hosts. */
export async function startCodeServer(home: string, vsix: string): Promise<CodeServer> {
  const path = `${dirname(program)}${delimiter}${process.env['PATH']}`;
  const env = {
    HOME: home,
    EXTENSIONS_GALLERY: '{}',
    PATH: program === 'code-server' ? process.env['PATH'] : path,
  };
  const folders = ['--user-data-dir', join(home, 'data'), '--extensions-dir', join(home, 'extensions')];
  mkdirSync(join(home, 'data', 'User'), { recursive: true });
  writeFileSync(join(home, 'data', 'User', 'settings.json'), JSON.stringify(settings));
  await promisify(execFile)(program, [...folders, '--install-extension', vsix], { env });
  const quiet = ['telemetry', 'update-check', 'proxy', 'workspace-trust'].map((name) => `--disable-${name}`);
  const args = [...folders, '--bind-addr', '127.0.0.1:0', '--auth', 'none', ...quiet];
  // Its own process group lets `stop` end the extension host too.
  const server = spawn(program, args, { env, detached: true, stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(server, 'exit');
  let log = '';
  const address = await new Promise<string>((resolve, reject) => {
    void exited.then(() => reject(new Error(`code-server has ended:\n${log}`)));
    server.stdout.on('data', (text: Buffer) => {
      const found = /listening on (http:\S+)/.exec((log += text.toString()))?.[1];
      if (found !== undefined) resolve(found);
    });
  });
  const stop = async (): Promise<void> => {
    process.kill(-(server.pid as number), 'SIGKILL');
    await exited;
  };
  return { address, stop };
}
