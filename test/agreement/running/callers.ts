/** The calls and inputs of a run. */
import type * as rt from '../../../runtime/index.ts';
import type { World } from '../../../simulation/index.ts';
import { mostRequests, requestsOf } from '../grammar/kinds.ts';
import { idsOf, usersOf } from '../grammar/system.ts';
import type { System, Variable } from '../grammar/system.ts';
import type { Host } from './host.ts';

export interface Call {
  readonly variable: Variable;
  readonly self: number;
  readonly request: number | string;
  readonly givesUp: boolean;
  reply?: number;
  isSettled?: true;
}

/** Runs an action on the node of a process, once that is up. It does nothing on a node that is dead. */
export type OnNodeOf = (self: number, action: (host: Host) => Promise<void>) => Promise<void>;

const stressedRequests = 10;

/** It has the type STRING, but no model has it, and it names no file inside the directory. */
export const strangePath = '../f';

const expectedCodes = ['NODE_CRASHED', 'RESOURCE_CLOSED', 'INSTANCE_ENDED', 'INSTANCE_IN_DOUBT'];

/** Each process gets all the requests that its model expects. A caller that gives up comes on top. */
export function startCallers(system: System, world: World, on: OnNodeOf): readonly Call[] {
  const patient = system.isStressed === true ? stressedRequests : mostRequests;
  const calls = system.variables.flatMap((variable) => {
    const { kind } = variable;
    if (kind !== 'Endpoint' && kind !== 'InputChannel') return [];
    const length = patient + Number(kind === 'Endpoint' && world.random() < 0.3);
    return usersOf(system, variable)
      .flatMap(idsOf)
      .flatMap((self) =>
        Array.from({ length }, (_, number): Call => {
          return { variable, self, request: randomRequest(variable, world), givesUp: number >= patient };
        }),
      );
  });
  for (const call of calls) void make(call, world, on);
  return calls;
}

function randomRequest(variable: Variable, world: World): Call['request'] {
  if (variable.carries === 'paths' && world.random() < 0.2) return strangePath;
  return requestsOf(variable)[Math.round(world.random())] as Call['request'];
}

async function make(call: Call, world: World, on: OnNodeOf): Promise<void> {
  const { variable, self, request, givesUp } = call;
  const someTime = (): Promise<void> => world.sleep(400 * world.random() ** 2);
  if (!givesUp || world.random() < 0.5) await someTime();
  try {
    await on(self, async ({ resources, instances }) => {
      const resource = resources.get(`${self} ${variable.name}`);
      if (variable.kind === 'InputChannel') return (resource as rt.InputChannel).send(request);
      const caller = new AbortController();
      const options = { signal: caller.signal };
      if (givesUp) void someTime().then(() => caller.abort('given up'));
      const answer = instances.get(self)?.call(self, variable.name as never, request as never, options);
      call.reply = Number(await (answer ?? (resource as rt.Endpoint).call(request, options)));
    });
  } catch (error) {
    if (error !== 'given up' && !expectedCodes.includes((error as { code: string }).code)) throw error;
  }
  call.isSettled = true;
}
