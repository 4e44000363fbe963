import type { CodeMutant } from '../mutant.ts';

const shortRuns = 'runtime/node/short-runs.test.ts';

export const nodeMutants: readonly CodeMutant[] = [
  {
    name: 'runs-are-kept',
    promise: 'A node can run an archetype for each job, without growing.',
    file: 'runtime/node/host-ends.ts',
    edit: ['if (starts === 0) this.starts.delete(end);', 'if (starts < 0) this.starts.delete(end);'],
    caughtBy: [[shortRuns, 'of "%s" from %s']],
  },
  {
    name: 'dropped-resources-are-kept',
    promise: 'A channel or task leaves memory when the host has dropped it.',
    file: 'runtime/node/kept-resources.ts',
    edit: ['&& this.followWaits(part)) return;', '&& !this.followWaits(part)) return;'],
    caughtBy: [[shortRuns, 'of the resources that the host has made for one run, and dropped']],
  },
  {
    name: 'closed-resources-are-kept',
    promise: 'A resource leaves memory when the host has closed and dropped it.',
    file: 'runtime/node/kept-resources.ts',
    edit: ['this.unclosed.delete(part)', 'this.unclosed.has(part)'],
    caughtBy: [[shortRuns, 'of a %s that the host has closed']],
  },
  {
    name: 'stored-variables-are-kept',
    promise: 'A node closes the stored variables of a process when its run ends.',
    file: 'runtime/node/binding/binder.ts',
    edit: ['? this.storedByProcess : this.lasting', '? this.lasting : this.lasting'],
    caughtBy: [[shortRuns, 'of the %s of a process, and reads it again for the next run']],
  },
  {
    name: 'alarms-outlive-their-start',
    promise: 'The resources from node.start keep no timer while no archetype uses them.',
    file: 'runtime/node/node.ts',
    edit: ['part.onUnused();', 'continue;'],
    caughtBy: [[shortRuns, 'and no alarm of a %s']],
  },
  {
    name: 'dropped-resource-stays-open',
    promise: 'A closing node closes the resources that the host has passed.',
    file: 'runtime/node/kept-resources.ts',
    edit: ['this.unclosed.add(part);', ''],
    caughtBy: [
      [shortRuns, 'a closing node closes a resource of your own class, even if you have dropped it'],
    ],
  },
  {
    name: 'waiting-host-is-forgotten',
    promise: 'A closing node rejects the calls that wait.',
    file: 'runtime/node/kept-resources.ts',
    edit: ['this.awaited.add(resource as Awaitable);', ''],
    caughtBy: [
      [shortRuns, 'a closing node rejects a waiting %s, although nothing else refers to the resource'],
    ],
  },
];
