/** The things that a user may change between two runs on the same data. */
import type { Dice } from '../settings/dice.ts';
import { filesOf } from './program-text.ts';
import { allIds, formsOfIds, indices, randomHomes, shelves, storagesOf, themes } from './program.ts';
import type { Program, Role, Theme, Variable } from './program.ts';

export interface Change {
  readonly title: string;
  readonly program: Program;
  /** The directories of two nodes trade places, as after a careless restore. */
  readonly swapsDirectories?: boolean;
}

/** A copy of the program to edit, with one of its roles and one of its variables. */
interface Draft {
  readonly program: Program;
  readonly role: Role;
  readonly variable: Variable;
}

/** Functions that edit a draft, by their titles. */
type Edits = Readonly<Record<string, (draft: Draft, dice: Dice) => void>>;

const ofPlacement: Edits = {
  'regroup the nodes'({ program }, dice) {
    program.homes = randomHomes(program.roles, dice);
  },
  'rename a node'({ program: { homes }, role }, dice) {
    const member = dice.pick(role.ids);
    const old = homes[member];
    const members = old === undefined ? [member] : allIds.filter((id) => homes[id] === old);
    for (const id of members) homes[id] = `${old ?? member}2`;
  },
  'add an id'({ program, role }, dice) {
    const id = dice.pick(allIds);
    if (program.roles.some(({ ids }) => ids.includes(id))) return;
    program.homes[id] = program.homes[dice.pick(role.ids)];
    role.ids.push(id);
  },
  'remove an id'({ role }, dice) {
    const id = dice.pick(role.ids);
    if (role.ids.length > 1) role.ids = role.ids.filter((one) => one !== id);
  },
};

const ofElements: Edits = {
  'give a role another element'({ role }, dice) {
    if (usesShelf(role)) role.shelf = dice.pick(shelves);
  },
  'let two roles trade their elements'({ program, role }) {
    const other = program.roles.find((one) => one !== role) ?? role;
    if (!usesShelf(role) || !usesShelf(other)) return;
    const { shelf } = role;
    role.shelf = other.shelf;
    other.shelf = shelf;
  },
  'index a map in another way'({ role }, dice) {
    role.index = dice.pick(indices);
  },
  'add or remove a parameter'({ role, variable }) {
    const others = role.variables.filter((one) => one !== variable);
    role.variables = role.variables.includes(variable) ? others : [...others, variable];
  },
};

const ofNames: Edits = {
  'rename a variable'({ variable }) {
    variable.name += 'x';
  },
  'rename a parameter'({ variable }) {
    variable.parameter += 'x';
  },
  'rename an archetype'({ role }) {
    role.archetype += 'x';
  },
  'rename a declaration'({ role }) {
    role.declaration += 'x';
  },
  'rename the spec'({ program }) {
    program.name += '2';
  },
  // The manual promises a guard only for data that stay in the current folder.
  'move the spec'({ program }) {
    program.folder = 'specs';
  },
};

const ofStorage: Edits = {
  'turn durable on or off'({ role }) {
    role.isDurable = !role.isDurable;
  },
  'keep a variable in another way'({ variable }, dice) {
    variable.storage = dice.pick(storagesOf(variable));
  },
  'change the form of the ids'({ program }, dice) {
    program.formOfIds = dice.pick(formsOfIds);
  },
};

const editsOfTheme: Readonly<Record<Theme, Edits>> = {
  placement: ofPlacement,
  elements: ofElements,
  names: ofNames,
  storage: ofStorage,
};

function usesShelf({ index, variables }: Role): boolean {
  return index !== 'self' && variables.some(({ shape }) => shape === 'map');
}

/** A release often changes several things, and one edit may get another past its guard. So some changes have two. */
export function randomChange(program: Program, theme: Theme, dice: Dice): Change {
  if (theme === 'placement' && dice.chance(1, 6))
    return { title: 'swap two directories', program, swapsDirectories: true };
  const first = randomEdit(program, theme, dice);
  if (dice.chance(2, 3)) return first;
  const second = randomEdit(first.program, theme, dice);
  return { title: `${first.title}, and ${second.title}`, program: second.program };
}

/** Draws again until an edit has an effect on this program. */
function randomEdit(earlier: Program, theme: Theme, dice: Dice): Change {
  const family = editsOfTheme[dice.chance(4, 5) ? theme : dice.pick(themes)];
  const [title, edit] = dice.pick(Object.entries(family));
  const program = structuredClone(earlier);
  edit({ program, role: dice.pick(program.roles), variable: dice.pick(program.variables) }, dice);
  const hasEffect = JSON.stringify(filesOf(program)) !== JSON.stringify(filesOf(earlier));
  return hasEffect ? { title, program } : randomEdit(earlier, theme, dice);
}
