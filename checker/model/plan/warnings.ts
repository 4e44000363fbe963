import type { Site } from '../../../runtime/tla/index.ts';
import { setWarningHook } from '../../../runtime/tla/index.ts';
import { placeOfSite } from '../sites.ts';

/** Receives likely mistakes, such as an assignment to a field that the record lacks. */
export type WarningSink = (message: string, at: Site | undefined) => void;

/**
 * Calls `tell` with each warning from evaluating a spec, once for each place, since a search may meet the same one in
 * every state. There is one listener for all checks in the process. Returns a function that stops listening.
 */
export function listenToWarnings(tell: WarningSink): () => void {
  const places = new Set<string>();
  const messages = new Set<string>();
  setWarningHook(
    (message, at) => {
      if (at !== undefined) places.add(placeOfSite(at));
      else if (messages.has(message)) return;
      else messages.add(message);
      tell(message, at);
    },
    (at) => at === undefined || !places.has(placeOfSite(at)),
  );
  return () => {
    setWarningHook(undefined);
  };
}
