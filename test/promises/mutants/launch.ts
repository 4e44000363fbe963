import type { CodeMutant } from '../mutant.ts';

const inventory = 'launch/inventory.test.ts';

// A mutant does not reach the build, so only the tests that run in their own process can catch these.
export const launchMutants: readonly CodeMutant[] = [
  {
    name: 'deadline-is-idle',
    promise: 'A run does not end while an archetype sleeps until a deadline.',
    file: 'runtime/launch/running/idleness.ts',
    edit: ['deadline !== undefined || polls === true', 'polls === true'],
    caughtBy: [['launch/idleness.test.ts', 'is active while an archetype sleeps until a deadline']],
  },
  {
    name: 'certificate-acts-as-any-node',
    promise: 'A certificate is good only for the processes and mailboxes of its node.',
    file: 'runtime/launch/running/wiring.ts',
    edit: ['nodes.get(toValue(id)) === node', 'nodes.get(toValue(id)) !== undefined'],
    caughtBy: [
      ['launch/wiring.test.ts', 'a certificate is good only for the processes and mailboxes of its own node'],
    ],
  },
  {
    name: 'loss-exits-with-zero',
    promise: 'A lost line or message fails the run.',
    file: 'runtime/launch/running/supervisor.ts',
    edit: ['this.signalCode ?? this.lossCode', 'this.signalCode ?? 0'],
    caughtBy: [['launch/supervisor.test.ts', 'an input that no archetype has read fails the run']],
  },
  {
    name: 'writer-outruns-reader',
    promise: 'A slow reader blocks the writing archetype.',
    file: 'runtime/launch/running/launched-node.ts',
    edit: ['this.unprinted < mostUnprinted', 'true'],
    caughtBy: [
      [
        'launch/launched-node.test.ts',
        'blocks its archetype while the reader of stdout is slow, and loses no output',
      ],
    ],
  },
  {
    name: 'text-becomes-marker',
    promise: "A user's text never becomes a marker by its name alone.",
    file: 'runtime/launch/json-reader.ts',
    edit: ['unlessThrows(() => read(withIds))', 'withAllMarkers()'],
    caughtBy: [['launch/stand-ins.test.ts', 'is a string where the type takes one']],
  },
  {
    name: 'bound-narrows-program',
    promise: 'A replacement that only bounds the search never narrows a program.',
    file: 'compiler/launch/search-bounds.ts',
    edit: ['return child === parent.args[1];', 'return false;'],
    caughtBy: [['launch/stand-ins.test.ts', 'the replacement of %s in "%s" is told from a bound']],
  },
  {
    name: 'deep-line-is-parsed',
    promise: 'A bad line is reported and skipped.',
    file: 'runtime/launch/running/input-lines.ts',
    edit: ['      requireBoundedNesting(line, place);\n', ''],
    caughtBy: [['launch/losses.test.ts', 'a line with %s is judged before it can do harm']],
  },
  {
    name: 'stored-state-is-left-behind',
    promise: 'A run that would not resume something stored is refused.',
    file: 'runtime/node/inventory.ts',
    edit: ['earlier === undefined || !sameValue(earlier, value)', 'earlier === undefined'],
    caughtBy: [[inventory, 'guards what a later run has added']],
  },
  {
    name: 'old-list-is-ignored',
    promise: 'A folder of 0.3.0 is still guarded.',
    file: 'runtime/node/inventory.ts',
    edit: ['{ entries: fileLines, formOfIds', '{ entries: [], formOfIds'],
    caughtBy: [[inventory, 'has model values, and is guarded before and after the first run']],
  },
  {
    name: 'deleted-line-returns',
    promise: 'A line that a user has deleted from CONTENTS stays deleted.',
    file: 'runtime/node/inventory.ts',
    edit: ['now.has(entry) || !before.has(entry)', 'true'],
    caughtBy: [[inventory, 'follows the changes to CONTENTS during a rollback']],
  },
  {
    name: 'left-entry-returns',
    promise: 'An entry can be removed from leaveBehind once a node has run on its directory.',
    file: 'runtime/node/inventory.ts',
    edit: ['(line) => !before.has(line)', '() => true'],
    caughtBy: [[inventory, 'does not bring back an entry of CONTENTS that a run has left behind']],
  },
  {
    name: 'busy-directory-looks-new',
    promise: 'The directory of a running node is neither refused nor taken for new.',
    file: 'runtime/launch/planning/data-folder.ts',
    edit: ["!hasCode(error, 'STORAGE_LOCKED')", 'true'],
    caughtBy: [[inventory, 'is read while its node holds the lock and replaces the files']],
  },
];
