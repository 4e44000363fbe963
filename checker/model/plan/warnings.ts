import type { Site } from '../../../runtime/tla/index.ts';
import { setWarningHook } from '../../../runtime/tla/index.ts';

/** Something that a spec most likely does not mean, such as an assignment to a field that the record does not have. */
export type WarningSink = (message: string, at: Site | undefined) => void;

/** Hears what evaluation warns of, once for each place in the spec: a search may come by the same place in every state. The answer ends it. */
export function listenToWarnings(tell: WarningSink): () => void {
  const places = new Set<string>();
  const messages = new Set<string>();
  setWarningHook(
    (message, at) => {
      if (at !== undefined) places.add(placeOf(at));
      else if (messages.has(message)) return;
      else messages.add(message);
      tell(message, at);
    },
    (at) => at === undefined || !places.has(placeOf(at)),
  );
  return () => {
    setWarningHook(undefined);
  };
}

function placeOf({ file, line, column }: Site): string {
  return `${file}:${line}:${column}`;
}
