import { LogReader } from '../../../checker/index.ts';
import type { Log, TraceSpec } from '../../../checker/index.ts';
import { Source } from '../../../compiler/index.ts';
import type { Attempt } from './log-lines.ts';

/** Senders put numbers into a bounded queue; a receiver adds them up. */
const mail = `---- MODULE mail ----
EXTENDS Naturals, Sequences
CONSTANT Senders
(*
--mpcal mail {
  mapping macro Fifo {
    read { await $variable # <<>>; with (m = Head($variable)) { $variable := Tail($variable); yield m; } }
    write { await Len($variable) < 2; yield Append($variable, $value); }
  }
  mapping macro Lossy {
    read { await $variable # <<>>; with (m = Head($variable)) { $variable := Tail($variable); yield m; } }
    write { either { yield Append($variable, $value); } or { yield $variable; } }
  }
  archetype ASender(ref net[_]) variables sent = 0;
  {
    send: while (sent < 3) {
      sent := sent + 1;
      net["box"] := sent;
    };
  }
  archetype AReceiver(ref net[_]) variables sum = 0;
  {
    take: while (TRUE) {
      with (m = net[self]) { sum := sum + m; };
    };
  }
  variables boxes = [b \\in {"box"} |-> <<>>];
  fair process (Sender \\in Senders) == instance ASender(ref boxes[_]) mapping boxes[_] via MACRO;
  fair process (Receiver = "box") == instance AReceiver(ref boxes[_]) mapping boxes[_] via MACRO;
}
*)
====`;

export function specOf(name: string, text: string, config = ''): TraceSpec & { readonly config: Source } {
  return {
    source: new Source(`${name}.tla`, text),
    findModule: () => undefined,
    config: new Source(`${name}.cfg`, config),
  };
}

export function mailSpec(macro = 'Fifo'): ReturnType<typeof specOf> {
  return specOf('mail', mail.replaceAll('MACRO', macro), 'CONSTANT Senders = {"a", "b"}');
}

export function parsed(files: Iterable<readonly [name: string, text: string]>): readonly Log[] {
  const reader = new LogReader();
  return [...files].map(([file, text]) => reader.read(file, text));
}

export const a = 'ASender("a")';
export const b = 'ASender("b")';
export const box = 'AReceiver("box")';

export function send(of: string, number: number): Attempt {
  const does = [`read sent = ${number - 1}`, `write sent = ${number}`, `write net["box"] = ${number}`];
  return { of, step: 'send -> send', does };
}

export function take(message: number, sum: number, knows: Readonly<Record<string, number>> = {}): Attempt {
  const does = [`read net["box"] = ${message}`, `read sum = ${sum}`, `write sum = ${sum + message}`];
  return { of: box, step: 'take -> take', does, knows };
}
