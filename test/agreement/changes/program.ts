/**
 * A small program that only stores values. It is plain data, so a change can edit one thing and leave the rest.
 *
 * Its state consists of *cells*, each of which holds one string: a local, a variable, an element or a file. A cell is
 * identified by numbers that no change touches. So the campaign knows where a value belongs after any renaming.
 */
import type { Dice } from '../settings/dice.ts';

export const allIds = ['a', 'b', 'c', 'd', 'e', 'f'];
export const shelves = ['tea', 'milk', 'rice'];

/** `kept` means model values, with the setting `keepModelValues`. */
export const formsOfIds = ['strings', 'model values', 'kept'] as const;

/** The index with which a role uses a map. `request` is its shelf too, but comes in a call, so no plan knows it. */
export const indices = ['self', 'shelf', 'request'] as const;

/** A `map` is passed with `[_]`. A `table` is passed whole, and gains a key for each writer. */
export type Shape = 'value' | 'map' | 'table' | 'log' | 'files';

/** `claim` makes a variable persistent through the settings. */
export type Storage = 'Persistent' | 'claim' | 'Replicated' | 'memory';

export interface Variable {
  readonly number: number;
  readonly shape: Shape;
  /** If false, the declarations pass a value, so each process has its own. */
  readonly isGlobal: boolean;
  name: string;
  parameter: string;
  storage: Storage;
}

/** An archetype with its process declaration. */
export interface Role {
  readonly number: number;
  archetype: string;
  declaration: string;
  ids: string[];
  isDurable: boolean;
  shelf: string;
  index: (typeof indices)[number];
  /** Some of the program's variables. */
  variables: Variable[];
}

export interface Program {
  name: string;
  /** The folder of the spec, relative to the project. */
  folder: string;
  formOfIds: (typeof formsOfIds)[number];
  /** By id, the node under which the settings list a process. */
  homes: Record<string, string | undefined>;
  readonly variables: readonly Variable[];
  readonly roles: readonly Role[];
}

/** The use of one cell by one process. */
export interface Access {
  readonly cell: string;
  readonly id: string;
  readonly role: Role;
  /** Undefined for the archetype's local. */
  readonly variable?: Variable;
  readonly isStored: boolean;
  /** The word by which a warning would name the cell. */
  readonly name: string;
}

/** Each seed has one theme, from which most of its changes come. Rare faults need several changes of one kind in a row. */
export const themes = ['placement', 'elements', 'names', 'storage'] as const;
export type Theme = (typeof themes)[number];

const shapesOfTheme: Readonly<Record<Theme, readonly Shape[]>> = {
  placement: ['value', 'value', 'map', 'map', 'table', 'log', 'files'],
  elements: ['map'],
  names: ['value', 'map', 'log', 'files', 'files'],
  storage: ['value', 'map', 'table', 'table'],
};

export function randomProgram(theme: Theme, dice: Dice): Program {
  const variables = dice.several(1, 2, (number) =>
    randomVariable(number, dice.pick(shapesOfTheme[theme]), dice),
  );
  const freeIds = [...allIds];
  const takeId = (): string => freeIds.splice(freeIds.indexOf(dice.pick(freeIds)), 1)[0] as string;
  const roles = dice.several(theme === 'elements' ? 2 : 1, 2, (number): Role => ({
    number,
    archetype: `A${number}`,
    declaration: `P${number}`,
    ids: dice.several(1, 2, takeId),
    // A durable archetype gets most changes refused, and so hides the guards of its variables.
    isDurable: dice.chance(1, 4),
    shelf: dice.pick(shelves),
    index: dice.pick([...indices, 'self']),
    variables: variables.filter(() => dice.chance(3, 4)),
  }));
  if (theme === 'elements' && dice.chance(2, 3)) splitAmong(roles, variables);
  const homes = dice.chance(1, 4) ? randomHomes(roles, dice) : {};
  return { name: 'shop', folder: '.', formOfIds: dice.pick(formsOfIds), homes, variables, roles };
}

/** Gives each role its own element of every map, so that several nodes can store one variable. Chance seldom does that. */
function splitAmong(roles: readonly Role[], maps: readonly Variable[]): void {
  for (const [position, role] of roles.entries()) {
    role.index = 'shelf';
    role.shelf = shelves[position] as string;
    role.variables = [...maps];
  }
}

function randomVariable(number: number, shape: Shape, dice: Dice): Variable {
  const isGlobal = shape === 'map' || dice.chance(1, 2);
  const storage = dice.pick(storagesOf({ shape, isGlobal }).filter((one) => one !== 'memory'));
  return { number, shape, isGlobal, name: `v${number}`, parameter: `p${number}`, storage };
}

/** The ways in which a variable can be kept. A log or a file system has only its own macro. */
export function storagesOf({ shape, isGlobal }: Pick<Variable, 'shape' | 'isGlobal'>): readonly Storage[] {
  if (shape === 'log' || shape === 'files') return ['Persistent'];
  if (!isGlobal) return ['Persistent', 'memory'];
  return shape === 'map'
    ? ['Persistent', 'claim', 'memory']
    : ['Persistent', 'claim', 'Replicated', 'memory'];
}

/** Most processes of a role stay together, because the launcher refuses to separate those that share a variable. */
export function randomHomes(roles: readonly Role[], dice: Dice): Program['homes'] {
  const nodes = ['east', 'east', 'west', undefined];
  const homes: Program['homes'] = {};
  for (const { ids } of roles) {
    const usual = dice.pick(nodes);
    for (const id of ids) homes[id] = dice.chance(1, 4) ? dice.pick(nodes) : usual;
  }
  return homes;
}

export function accessesOf({ roles }: Program): readonly Access[] {
  return roles.flatMap((role) =>
    role.ids.flatMap((id): Access[] => [
      {
        id,
        role,
        cell: `the local of ${id} in role ${role.number}`,
        isStored: role.isDurable,
        name: `${role.archetype}("${id}")`,
      },
      ...role.variables.map((variable) => ({
        id,
        role,
        variable,
        cell: cellOf(variable, role, id),
        isStored: variable.storage !== 'memory',
        name: variable.isGlobal ? variable.name : `${role.archetype}.${variable.parameter}`,
      })),
    ]),
  );
}

function cellOf({ number, shape, isGlobal }: Variable, role: Role, id: string): string {
  if (!isGlobal) return `variable ${number} of ${id} in role ${role.number}`;
  if (shape !== 'map' && shape !== 'table') return `variable ${number}`;
  return `variable ${number} at ${shape === 'map' && role.index !== 'self' ? role.shelf : id}`;
}
