import type { Access } from './variable-text.ts';
import { isSameAccess } from './variable-text.ts';

const mostRemembered = 8;
/** An `either` may try the same blocked branch before every commit. It is logged for this many commits. */
const mostRepeats = 16;

interface Abort {
  readonly label: string;
  readonly accesses: readonly Access[];
  /** The number of commits before it was last logged. */
  commits: number;
  repeats: number;
}

/** Recognises aborted attempts that saw nothing new, so that they can be left out of a log. */
export class RecentAborts {
  /** The context counts its commits here. */
  commits = 0;
  private readonly aborts: Abort[] = [];

  /** Notes an abort. Returns true if it should be logged. */
  add(label: string, accesses: readonly Access[]): boolean {
    const { aborts, commits } = this;
    const known = aborts.findLast(
      (abort) =>
        abort.label === label &&
        abort.accesses.length === accesses.length &&
        accesses.every((access, index) => isSameAccess(access, abort.accesses[index])),
    );
    if (known === undefined) {
      if (aborts.push({ label, accesses, commits, repeats: 0 }) > mostRemembered) aborts.shift();
      return true;
    }
    if (known.commits === commits || known.repeats === mostRepeats) return false;
    known.commits = commits;
    known.repeats += 1;
    return true;
  }
}
