import type { ChildProcess } from 'node:child_process';
import type { Status } from '../../../generated/jobqueue/jobqueue.ts';
import { freePorts } from '../../../systems/raftkvs/local-cluster.ts';
import { Programs } from '../programs.ts';

export class JobQueue extends Programs<'broker' | 'worker'> {
  /** @param env Further variables. */
  static async create(env: Readonly<Record<string, string>> = {}): Promise<JobQueue> {
    const [mailboxes, http] = await freePorts(2);
    const settings = { BROKER: `127.0.0.1:${mailboxes}`, PORT: String(http), DATA: 'FOLDER/data' };
    return new JobQueue('jobqueue', { ...settings, ...env }).bundle('broker', 'worker');
  }

  async startBroker(): Promise<ChildProcess> {
    const child = this.start('broker');
    await this.greeting(child);
    return child;
  }

  post(body: unknown, signal: AbortSignal | null = null): Promise<Response> {
    const headers = { 'content-type': 'application/json' };
    return fetch(this.url, { method: 'POST', headers, body: JSON.stringify(body), signal });
  }

  async status(id: string): Promise<Status> {
    return (await (await fetch(`${this.url}/${id}`)).json()) as Status;
  }

  private get url(): string {
    return `http://127.0.0.1:${this.env['PORT']}/jobs`;
  }
}
