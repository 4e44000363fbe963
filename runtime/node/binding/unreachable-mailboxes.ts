/**
 * In the model, any process can send to any mailbox. But a node that does not listen gets messages only from the peers
 * to which it has connected, and it connects only to send. That suits a client that asks its one server. This file warns
 * of the other cases, in which the host must name the senders in the option `connectTo`.
 *
 * The node cannot simply connect to all its peers. Several clients may run under one id, each with a server of its own,
 * and each would then take the replies of the others.
 */
import type { ArchetypeInterface, CompiledMapping, ProcessDeclaration } from '../../kernel/archetype.ts';
import { NetworkError } from '../../net/index.ts';
import { Mailboxes } from '../../resources/mailboxes/mailboxes.ts';
import { asSet } from '../../tla/index.ts';
import type { Start } from './plan.ts';

/** A parameter whose resource is a set of mailboxes. */
interface MailboxParameter {
  readonly name: string;
  readonly mapping: CompiledMapping;
  readonly mailboxes: Mailboxes;
}

/** Each set of mailboxes causes one warning, however many processes read it. */
const warnedOf = new WeakSet<Mailboxes>();

/**
 * The warning about a start on a node that knows the addresses of peers, but does not listen.
 * @param created By parameter, the resources that the node has created for this start.
 */
export function unreachableMailboxWarning(
  start: Start,
  created: Readonly<Record<string, unknown>>,
): Error | undefined {
  const parameters = mailboxParametersOf(start, created);
  // The sets of a node share its connections, so it is enough if one of them names the senders.
  if (parameters.some(({ mailboxes }) => mailboxes.hasNamedSenders)) return undefined;
  const read = parameters.find(({ mapping }) => mapping.uses.includes('r'));
  if (read === undefined || warnedOf.has(read.mailboxes)) return undefined;
  const cause = causeOf(start, parameters);
  if (cause === undefined) return undefined;
  warnedOf.add(read.mailboxes);
  // The servers have their ids in the set to which the client writes.
  const { name } = parameters.find(({ mapping }) => mapping.uses.includes('w')) ?? read;
  return new NetworkError(
    'MAILBOX_UNREACHABLE',
    `${read.mapping.place}: this node does not listen, so only the peers to which it has sent can reach ${start.archetype.name}. ` +
      `But ${cause}, so it may wait for ever. ` +
      `List the possible senders in the option connectTo of ${name}. Or give openNode the option listen, and add this node to their peers. ` +
      'If the node always sends first, pass connectTo: [].',
  );
}

function mailboxParametersOf(
  start: Start,
  created: Readonly<Record<string, unknown>>,
): readonly MailboxParameter[] {
  return allDeclarationsOf(start)
    .flatMap(({ mappings }) => Object.entries(mappings))
    .flatMap(([name, mapping]) => {
      const mailboxes = created[name] ?? start.params[name];
      return mailboxes instanceof Mailboxes ? [{ name, mapping, mailboxes }] : [];
    });
}

/** The `instance` lines of the archetype, whatever their ids. */
function allDeclarationsOf({ archetype }: Start): readonly ProcessDeclaration[] {
  return (archetype.module.system?.().processes ?? []).filter(
    (process) => process.archetype === archetype.name,
  );
}

/** The reason why the archetype may wait for a peer to which it has not sent, if there is one. */
function causeOf(start: Start, parameters: readonly MailboxParameter[]): string | undefined {
  if (!parameters.some(({ mapping }) => mapping.uses.includes('w'))) return 'it sends nothing';
  if (allDeclarationsOf(start).some(({ waitsFirst }) => waitsFirst))
    return 'it sends only after it has got a message';
  const partners = partnerCountOf(start, parameters);
  if (partners <= 0) return undefined;
  if (start.hasStorage) return 'it need not send again after a restart';
  return partners > 1 ? 'it need not send to every process that may answer' : undefined;
}

/**
 * The number of processes of other archetypes that use the same mailboxes. Clients of one archetype usually talk only to
 * their servers, so they count only if the spec has no other.
 */
function partnerCountOf({ archetype, iface }: Start, parameters: readonly MailboxParameter[]): number {
  const variables = parameters.flatMap(({ mapping }) => mapping.variable ?? []);
  const users = (archetype.module.system?.().processes ?? []).filter(({ mappings }) =>
    Object.values(mappings).some(({ variable }) => variable !== undefined && variables.includes(variable)),
  );
  const servers = users.filter((process) => process.archetype !== archetype.name);
  const countAll = (declarations: readonly ProcessDeclaration[]): number =>
    declarations.reduce((sum, declaration) => sum + countOf(declaration, iface), 0);
  return servers.length > 0 ? countAll(servers) : countAll(users) - 1;
}

/** Infinite if the program cannot list the processes, as when the host has left out a constant. */
function countOf({ ids }: ProcessDeclaration, iface: ArchetypeInterface): number {
  try {
    return ids === undefined ? Infinity : asSet(ids(iface)).size;
  } catch {
    return Infinity;
  }
}
