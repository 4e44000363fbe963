// CommonJS, because `--import` would start Node's loader of ES modules, which the command does not need.
process.on('exit', () => {
  const { userCPUTime, maxRSS } = process.resourceUsage();
  console.error('microseconds', userCPUTime, 'kilobytes', maxRSS);
});
