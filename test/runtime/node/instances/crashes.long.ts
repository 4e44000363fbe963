import { temporaryFolder } from '../../../cli/harness.ts';
import { crashesSuite } from './crashes-suite.ts';

crashesSuite(
  () => ({ directory: temporaryFolder() }),
  ['exit', 'throw', 'reject', 'heap', 'section', 'leak'],
);
