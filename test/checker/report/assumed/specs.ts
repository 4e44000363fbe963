import { parseSettings } from '../../../../checker/index.ts';
import type { CheckReport, NoteKind } from '../../../../checker/index.ts';
import { checked } from '../../checked.ts';

export interface Case {
  /** The inside of the algorithm. */
  readonly algorithm: string;
  /** The names of the constants, with commas between them. */
  readonly constants?: string;
  /** Further modules to extend, likewise. */
  readonly modules?: string;
  /** Definitions after it. */
  readonly units?: string;
  readonly config?: string;
  /** Default: false. */
  readonly checksDeadlock?: boolean;
  readonly options?: Parameters<typeof checked>[2];
}

export function reportOf({
  algorithm,
  constants,
  modules,
  units = '',
  config = '',
  checksDeadlock = false,
  options,
}: Case): Promise<CheckReport> {
  const declaration = constants === undefined ? '' : ` CONSTANTS ${constants}`;
  const further = modules === undefined ? '' : `, ${modules}`;
  const spec = `---- MODULE Spec ----\nEXTENDS FiniteSets, TLC, Resources${further}${declaration}\n(* --mpcal Spec {\n${algorithm}\n} *)\n${units}\n====`;
  return checked(spec, `CHECK_DEADLOCK ${checksDeadlock ? 'TRUE' : 'FALSE'} ${config}`, options);
}

/** The notes of one kind. Throws unless the check passes. */
export async function notesOf(kind: NoteKind, given: Case): Promise<readonly string[]> {
  const { result, message, noteDetails } = await reportOf(given);
  if (result !== 'ok') throw new Error(message);
  return noteDetails.filter((note) => note.kind === kind).map(({ text }) => text);
}

export async function withSettings(yaml: string): Promise<Case['options']> {
  return { settings: await parseSettings('app.yaml', yaml) };
}
