/** The command line of `mpcal-ts postgres`. index.ts describes each option. */

export interface PostgresArguments {
  readonly action: string | undefined;
  readonly places: string[];
  readonly schema: string | undefined;
  readonly name: string | undefined;
  readonly json: boolean;
  readonly writer: string[];
  readonly reader: string[];
  readonly instances: string[];
}

/** The places that each action takes, in order. */
export const placesOfAction = { create: ['URL'], sql: [], copy: ['DIRECTORY', 'URL'] } as const;

export type Action = keyof typeof placesOfAction;
