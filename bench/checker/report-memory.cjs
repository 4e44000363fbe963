// CommonJS, because `--import` would start Node's loader of ES modules, which the command does not need.
process.on('exit', () => console.error('kilobytes', process.resourceUsage().maxRSS));
