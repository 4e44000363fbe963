import type { Interface } from 'node:readline';

/**
 * Returns a function that shows the prompt while `lines` is open. Ctrl-D may close it before the last answer arrives.
 * A prompt would then throw.
 */
export function promptWhileOpen(lines: Interface): () => void {
  let isOpen = true;
  lines.once('close', () => (isOpen = false));
  return () => {
    if (isOpen) lines.prompt();
  };
}
