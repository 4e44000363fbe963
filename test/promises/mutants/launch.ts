import type { CodeMutant } from '../mutant.ts';

// The tests of whole runs use the build, which a mutant does not reach. So these are the parts that run in the test's process.
export const launchMutants: readonly CodeMutant[] = [
  {
    name: 'text-becomes-marker',
    promise: "A user's text never becomes a marker by its name alone.",
    file: 'runtime/launch/json.ts',
    edit: ['return withNames(this.ids);', 'return withNames(this.ids, this.markers);'],
    caughtBy: [['launch/stand-ins.test.ts', 'is a string where the type takes one']],
  },
  {
    name: 'bound-narrows-program',
    promise: 'A replacement that only bounds the search never narrows a program.',
    file: 'compiler/search-bounds.ts',
    edit: ['return child === parent.args[1];', 'return false;'],
    caughtBy: [['launch/stand-ins.test.ts', 'the replacement of %s in "%s" is told from a bound']],
  },
  {
    name: 'deep-line-is-parsed',
    promise: 'A bad line is reported and skipped.',
    file: 'runtime/launch/running/input-lines.ts',
    edit: ['      requireModest(line, place);\n', ''],
    caughtBy: [['launch/losses.test.ts', 'a line with %s is judged before it can do harm']],
  },
];
