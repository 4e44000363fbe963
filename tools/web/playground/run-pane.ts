import { element } from '../dom.ts';
import { showTrace } from '../view/index.tsx';
import type { Ran } from './messages.ts';
import { showFailure, showStatus } from './pane.ts';
import type { Pane, PaneSetting } from './pane.ts';
import { startWorker } from './start-worker.ts';

const stepMilliseconds = 300;

/** Runs the compiled spec with a new seed. A run takes only moments, so the pane draws it step by step afterwards. */
export function showRun(setting: PaneSetting): Pane {
  const { host, project } = setting;
  let player: Pane | undefined;
  showStatus(host, 'Running… An edit or another action stops it.');
  const worker = startWorker<Ran>(
    { kind: 'run', project, seed: Math.floor(Math.random() * 2 ** 32) },
    (reply) => {
      worker.close();
      if (reply.kind === 'failed') showFailure(host, reply.message);
      else player = play(setting, reply);
    },
  );
  return {
    path: () => player?.path?.(),
    close() {
      worker.close();
      player?.close();
    },
  };
}

function play({ host, onSource }: PaneSetting, { diagram, path, printed, message, isViolation }: Ran): Pane {
  const { boxes, arrows } = diagram;
  let count = matchMedia('(prefers-reduced-motion: reduce)').matches ? boxes.length : 1;
  let timer: number | undefined;
  const status = element('p', { role: 'status', tabIndex: -1 });
  const pause = element('button', { onclick: () => (timer === undefined ? resume() : halt()) });
  const skip = element('button', { onclick: () => advanceTo(boxes.length) }, 'Skip to the end');
  const drawing = element('div', { id: 'drawing' });
  const output = element('pre', { id: 'printed', ariaLabel: 'Printed lines', tabIndex: 0 });
  const controls = element('div', { id: 'player' }, status, pause, skip);
  host.replaceChildren(controls, drawing, output);

  const shown = (): Ran['diagram'] => ({
    ...diagram,
    // A message that a later step receives is unread so far.
    boxes: boxes.slice(0, count).map((box, at) => {
      const underWay = arrows.filter(({ from, to }) => from === at && to >= count);
      const unread = underWay.map(({ name = '', args = '' }) => [name, args] as const);
      return unread.length === 0 ? box : { ...box, unread: [...(box.unread ?? []), ...unread] };
    }),
    arrows: arrows.filter(({ to }) => to < count),
    focus: count - 1,
  });
  const view = showTrace(drawing, shown(), { onSource });

  function halt(): void {
    clearInterval(timer);
    timer = undefined;
    pause.textContent = 'Continue';
  }

  function resume(): void {
    timer = window.setInterval(() => advanceTo(count + 1), stepMilliseconds);
    pause.textContent = 'Pause';
  }

  function advanceTo(next: number): void {
    count = next;
    view.update(shown());
    const lines = printed.filter(([steps]) => steps < count - 1 || count === boxes.length);
    output.hidden = lines.length === 0;
    output.textContent = lines.map(([, line]) => line).join('\n');
    output.scrollTop = output.scrollHeight;
    if (count < boxes.length) return;
    halt();
    if (controls.contains(document.activeElement)) status.focus();
    pause.hidden = skip.hidden = true;
    status.className = isViolation ? 'violation' : '';
    status.textContent = isViolation ? message : `${message}. Press Run again for another order of steps.`;
  }

  status.textContent = 'One run of the compiled TypeScript, step by step.';
  resume();
  advanceTo(count);
  return {
    path: () => path.slice(0, count),
    close() {
      halt();
      view.close();
    },
  };
}
