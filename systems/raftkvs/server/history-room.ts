/** The setting `history`. */
import { showSize } from '../../shared/size.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { RaftkvsError } from '../errors.ts';
import type { CompiledSpec } from '../module/compiled-spec.ts';

/** The spec's `quota`, from which `RoomFor` takes the room of the history. */
export function quotaParameter({ history }: RaftkvsConfig, quotaBytes: number): number {
  return history === undefined ? quotaBytes : -history;
}

/**
 * Throws RAFTKVS_CANNOT_START if the server could not honour the setting. A leader's index and the kept results grow
 * with the history, so it may have a third of the room for data, as by default.
 */
export function checkHistory(config: RaftkvsConfig, spec: CompiledSpec, dataBytes: number): void {
  const { history } = config;
  if (history === undefined) return;
  const roomFor = (quota: number): number => spec.model().operators.RoomFor(quota) as number;
  const refuse = (cause: string): never => {
    throw new RaftkvsError('RAFTKVS_CANNOT_START', `history is ${showSize(history)}, but ${cause}`);
  };
  if (roomFor(quotaParameter(config, dataBytes)) !== history)
    refuse("the module's RoomFor ignores that. Remove the setting, or copy RoomFor from this version's spec");
  const most = Math.max(roomFor(dataBytes), dataBytes / 3);
  if (history > most)
    refuse(
      `the heap has room for ${showSize(most)}. Lower it, or raise --max-old-space-size in NODE_OPTIONS`,
    );
}
