/** The build writes this file to dist/programs/state.cjs. */
import { setStandIns, unnamedStandIns } from '../../runtime/tla/stand-ins.ts';
import { show as showStored } from '../commands/state/show.ts';

export { perform } from '../commands/postgres/actions.ts';

/** The program of `run` may have stored a set such as `{0, "s1"}`, where its check had the model value `s1`. */
export const show: typeof showStored = async (...args) => {
  const earlier = setStandIns(unnamedStandIns);
  try {
    return await showStored(...args);
  } finally {
    setStandIns(earlier);
  }
};
