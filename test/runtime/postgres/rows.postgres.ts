import { rowsSuite } from '../node/instances/rows-suite.ts';
import { testDatabase } from './database.ts';

rowsSuite(() => {
  const database = testDatabase();
  // The third is a value, but no state.
  const changes = [
    "state = ''",
    'state = substr(state, 1, 30)',
    "state = substr(state, 1, 1) || '7'::bytea",
    "time = 'NaN'",
  ];
  return {
    open: () => database.open(),
    damages: changes.map(
      (change) => (id) => database.sql(`update ${database.at}.instances set ${change} where id = $1`, [id]),
    ),
  };
});
