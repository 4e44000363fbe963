/**
 * The flags that `mpcal-ts run` and the program of `compile --program` share, with their help texts. Each takes a
 * value.
 */
export const launchFlags = {
  settings: 'YAML file with addresses, durations, constants and TLS',
  module: 'JavaScript or TypeScript module with your tasks and resources',
  node: 'Run only this node; the settings give the addresses of all',
  data: 'Folder for durable state; by default <spec>.data',
  until: 'When to end: idle (the default), answered, done or stopped',
  'time-limit': 'End after this time at the latest, such as 90s or 10min',
  'resume-at': "Move a stuck durable archetype to a label, with its variables: 'A(1).serve'",
  'start-anew': "Start a stuck durable archetype with its initial values: 'A(1)'",
  record: 'Record the run in this new or empty folder',
} as const;

export type Flags = { readonly [Name in keyof typeof launchFlags]?: string | undefined };
