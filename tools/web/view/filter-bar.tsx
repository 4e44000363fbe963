import type { JSX } from 'preact';
import type { Diagram } from '../../../checker/diagram/diagram.ts';
import type { Filters, Survey } from './rows.ts';
import { counted } from './words.tsx';

interface FilterBarProps {
  readonly diagram: Diagram;
  readonly survey: Survey;
  readonly filters: Filters;
  readonly shownCount: number;
  readonly laneArguments: readonly string[];
  readonly setFilters: (changes: Partial<Filters>) => void;
}

type Switch = 'isFolded' | 'isGrouped' | 'showsAborted' | 'showsDependencies';

export function FilterBar(props: FilterBarProps): JSX.Element {
  const { diagram, survey, filters, shownCount, laneArguments, setFilters } = props;
  const { lanes, boxes } = diagram;
  const toggle = (name: Switch, text: string): JSX.Element => (
    <label>
      <input
        type="checkbox"
        checked={filters[name]}
        onChange={() => setFilters({ [name]: !filters[name] })}
      />{' '}
      {text}
    </label>
  );
  const hasActions = boxes.some(({ lane, label }) => lanes[lane] === label);
  return (
    <div class="controls">
      <input
        type="search"
        placeholder="Filter steps"
        aria-label="Filter by label, message or value"
        value={filters.query}
        onInput={({ currentTarget }) => setFilters({ query: currentTarget.value })}
      />
      <Picker
        title={filters.laneArgument !== '' ? 'Lanes' : hasActions ? 'Actions' : 'Processes'}
        names={lanes}
        hidden={filters.hiddenLanes}
        hide={(hiddenLanes) => setFilters({ hiddenLanes })}
      />
      <Picker
        title="Variables"
        names={survey.variables}
        hidden={filters.hiddenVariables}
        hide={(hiddenVariables) => setFilters({ hiddenVariables })}
      />
      {laneArguments.length > 0 && (
        <select
          aria-label="Lanes by"
          value={filters.laneArgument}
          onChange={({ currentTarget }) =>
            setFilters({ laneArgument: currentTarget.value, hiddenLanes: new Set() })
          }
        >
          {['', ...laneArguments].map((name) => (
            <option value={name}>Lanes by {name || 'action'}</option>
          ))}
        </select>
      )}
      {survey.hasMessages && toggle('isFolded', 'Fold local steps')}
      {survey.hasNodes && toggle('isGrouped', 'One lane per node')}
      {survey.hasAborted && toggle('showsAborted', 'Aborted attempts')}
      {survey.hasDependencies && toggle('showsDependencies', 'Dependencies')}
      <span class="faint count" role="status">
        {shownCount < boxes.length &&
          `${shownCount.toLocaleString('en')} of ${counted(boxes.length, 'event')}`}
      </span>
    </div>
  );
}

interface PickerProps {
  readonly title: string;
  readonly names: readonly string[];
  readonly hidden: ReadonlySet<string>;
  readonly hide: (names: ReadonlySet<string>) => void;
}

/** A menu of check boxes. Escape closes it, and so does moving the focus away. */
function Picker({ title, names, hidden, hide }: PickerProps): JSX.Element | null {
  if (names.length < 2 && hidden.size === 0) return null;
  const flip = (name: string): void =>
    hide(new Set(names.filter((one) => hidden.has(one) !== (one === name))));
  return (
    <details
      class="picker"
      onKeyDown={({ key, currentTarget }) => {
        if (key !== 'Escape') return;
        currentTarget.open = false;
        currentTarget.querySelector('summary')?.focus();
      }}
      onFocusOut={({ currentTarget, relatedTarget }) => {
        if (!currentTarget.contains(relatedTarget as Node | null)) currentTarget.open = false;
      }}
    >
      <summary>
        {title}
        {hidden.size > 0 && ` (${names.filter((name) => !hidden.has(name)).length} of ${names.length})`}
      </summary>
      <div tabIndex={-1}>
        <p>
          <button onClick={() => hide(new Set())}>All</button>{' '}
          <button onClick={() => hide(new Set(names))}>None</button>
        </p>
        {names.map((name) => (
          <label>
            <input type="checkbox" checked={!hidden.has(name)} onChange={() => flip(name)} /> {name}
          </label>
        ))}
      </div>
    </details>
  );
}
