/** The build writes this file to dist/programs/state.cjs. */
export { perform } from '../commands/postgres/actions.ts';
export { show } from '../commands/state/show.ts';
