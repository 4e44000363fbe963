import { crashesSuite } from '../node/instances/crashes-suite.ts';
import { testDatabase } from './database.ts';

crashesSuite(() => testDatabase(), ['exit', 'section']);
