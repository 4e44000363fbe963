import { join } from 'node:path';
import { ModelMismatch } from '../../../checker/index.ts';
import { folderWith } from '../../cli/check-spec.ts';

export const moduleOf = (body: string): string =>
  `---- MODULE M ----\nEXTENDS Naturals, Sequences, FiniteSets, TLC\n${body}\n====\n`;

/** Writes the module M with its configuration, and returns its path. */
export function specWith(body: string, config?: string): string {
  const files = { 'M.tla': moduleOf(body), ...(config === undefined ? {} : { 'M.cfg': config }) };
  return join(folderWith(files), 'M.tla');
}

export async function mismatchOf(test: Promise<unknown>): Promise<ModelMismatch> {
  const outcome = await test.catch((error: unknown) => error);
  if (outcome instanceof ModelMismatch) return outcome;
  throw outcome instanceof Error ? outcome : new Error('The test passed.');
}

/** 15 states. The 7 that are not full have two pushes, and the 14 that are not empty have a pop. */
export const queueSpec = String.raw`VARIABLE items
Init == items = <<>>
Push(item) == Len(items) < 3 /\ items' = Append(items, item)
Pop == items # <<>> /\ items' = Tail(items)
Next == Pop \/ \E item \in 1..2: Push(item)`;

/** The program picks the worker. */
export const poolSpec = String.raw`CONSTANT Workers
VARIABLE busy
Init == busy = {}
Assign == \E worker \in Workers \ busy: busy' = busy \cup {worker}
Release(worker) == busy' = busy \ {worker}
Next == Assign \/ \E worker \in busy: Release(worker)`;

export const accountsSpec = String.raw`(* --algorithm M {
  variables balance = 0;
  process (Client \in {1, 2})
    variables last = 0;
  {
    change:
      either { with (amount \in 1..2) { balance := balance + amount; last := amount } }
      or { await balance > 0; balance := balance - 1 };
    leave: skip;
  }
} *)`;

/** Two archetypes have the label `loop`, and a mapping macro may lose a message. */
export const linkSpec = String.raw`(* --mpcal M {
  mapping macro Lossy {
    read { await $variable # <<>>; with (head = Head($variable)) { $variable := Tail($variable); yield head } }
    write { either { yield Append($variable, $value) } or { yield $variable } }
  }
  archetype ASender(ref link) { loop: with (n \in 1..2) { link := n } }
  archetype AReceiver(ref link) variables got; { loop: got := link }
  variables link = <<>>;
  process (Sender = "s") == instance ASender(ref link) mapping link via Lossy;
  process (Receiver = "r") == instance AReceiver(ref link) mapping link via Lossy;
} *)`;

export const messagesSpec = String.raw`VARIABLES inbox, sum
Init == inbox = {1, 2} /\ sum = 0
Add(m) == sum' = sum + m /\ inbox' = inbox \ {m}
Drop(m) == sum' = sum /\ inbox' = inbox \ {m}
Receive(m) == Add(m) \/ Drop(m)
Refill == inbox = {} /\ inbox' = {1, 2} /\ sum' = 0
Next == Refill \/ \E m \in inbox: Receive(m)`;
