/** The request of `mpcal-ts check`, for our own engine and for TLC alike. */
import type { ModelRequest } from '../../checking/model-run.ts';
import type { DeploymentArguments } from './deployment.ts';
import type { DistributedRequest } from './tlc/distributed.ts';

export interface CheckRequest extends ModelRequest, Partial<DeploymentArguments> {
  readonly workers: number;
  readonly depthFirst: boolean;
  readonly reduce: boolean;
  readonly depth: number | undefined;
  /** In bytes. */
  readonly memory: number | undefined;
  readonly checkpoint: string | undefined;
  readonly checkpointSeconds: number;
  readonly resume: string | undefined;
  readonly dump: string | undefined;
  readonly dumpTo: string | undefined;
  readonly replay: string | undefined;
  readonly initCfg: boolean;
  readonly engine: string;
  /** Settings for TLC's distributed mode, if it was requested. */
  readonly distributed: DistributedRequest | undefined;
}
