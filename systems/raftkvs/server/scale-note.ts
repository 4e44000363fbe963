/** The scale of a store's revisions, in a file that outlives the data directory. See RaftSkips.tla. */
import { asTuple, fieldOf } from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';
import { model } from '../../../generated/raftkvs/raftkvs.ts';
import { codeOf } from '../../shared/text.ts';
import { RaftkvsError } from '../errors.ts';
import { levelAfter, loggedLevel } from '../protocol/peer-versions.ts';
import { revisionOf } from '../protocol/server-variables.ts';
import { notePath } from './note-files.ts';
import type { NoteFiles } from './note-files.ts';

const { IsLongRevision, RevisionAt } = model().operators;

/** A recovery from data below this level jumps to 15 digits. */
export const shortScaleLevel = 7;

const short = 'short\n';
const unknown = 'unknown\n';

/** True if the server of this directory has ever had a revision of 15 digits. */
export function hasJumped(files: NoteFiles, directory: string): boolean {
  return isLong(files.read(notePath(directory, 'scale')));
}

function isLong(text: string | undefined): boolean {
  return text?.startsWith('long') === true;
}

/**
 * The file says `short`, `unknown`, or `long` and the incarnation that was last checked against it. `long` is final,
 * because a server passes through the short revisions again whenever it replays its log.
 */
export class ScaleNote {
  private readonly files: NoteFiles;
  private readonly directory: string;
  private readonly path: string;
  private readonly long: string;
  private text: string | undefined;

  constructor(files: NoteFiles, directory: string, incarnation: string) {
    this.files = files;
    this.directory = directory;
    this.path = notePath(directory, 'scale');
    this.long = `long ${incarnation}\n`;
    this.text = files.read(this.path);
  }

  get isShort(): boolean {
    return this.text === short;
  }

  /**
   * Compares the note with the data at start-up. Throws RAFTKVS_CANNOT_START for a directory that was put back, if a
   * recovery from it would return to 14 digits.
   *
   * @param isCurrent False if another release may have run here since the note was written.
   */
  reconcile(stateMachine: Value, log: Value, isCurrent: boolean): void {
    if (this.text === this.long) return;
    const entries = asTuple(fieldOf(log, 'entries')).toArray();
    const holdsJump = hasLongRevision(stateMachine) || entries.some(isLongSkip);
    if (isLong(this.text) && !holdsJump && levelAfter(stateMachine, entries) >= shortScaleLevel)
      throw new RaftkvsError(
        'RAFTKVS_CANNOT_START',
        `this server has had revisions of 15 digits, but ${this.directory} is from before them, so fencing tokens could go back. ` +
          `Start with an empty directory or a later copy, or restore a backup. To accept lower revisions, delete ${this.path}`,
      );
    try {
      if (holdsJump || isLong(this.text)) this.write(this.long);
      else if (this.isShort && !isCurrent) this.write(unknown);
    } catch (error) {
      // A server may run where it can keep no notes.
      if (!['EACCES', 'EROFS'].includes(codeOf(error) ?? '')) throw error;
    }
  }

  /** Call with each new state machine. Throws if the note cannot be written. */
  observe(stateMachine: Value): void {
    if (isLong(this.text) || revisionOf(stateMachine) === undefined) return;
    if (hasLongRevision(stateMachine)) this.write(this.long);
    else this.write(loggedLevel(stateMachine) >= shortScaleLevel ? short : unknown);
  }

  private write(text: string): void {
    if (text === this.text) return;
    // A disk that refuses the note is not asked again at every write.
    this.text = text;
    this.files.write(this.path, text);
  }
}

function hasLongRevision(stateMachine: Value): boolean {
  return IsLongRevision(revisionOf(stateMachine) ?? 1) === true;
}

function isLongSkip(entry: Value): boolean {
  const command = fieldOf(entry, 'cmd');
  return fieldOf(command, 'type') === 'skip' && IsLongRevision(RevisionAt(fieldOf(command, 'at'))) === true;
}
