/** The version in package.json. It is repeated here because a user's bundle lacks that file. A test compares the two. */
export const packageVersion = '0.4.0';
