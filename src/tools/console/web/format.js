// Numbers and times as people read them. What is not known is a dash.

const known = (format) => (value) => (value == null || Number.isNaN(value) ? '–' : format(value));
const formatter = (options) => new Intl.NumberFormat('en', options).format;
const threeDigits = formatter({ maximumSignificantDigits: 3 });

export const count = known(formatter({ maximumFractionDigits: 0 }));
export const compact = known(formatter({ notation: 'compact', maximumSignificantDigits: 3 }));
export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;
export const figure = known(
  formatter({ maximumSignificantDigits: 6, maximumFractionDigits: 0, roundingPriority: 'morePrecision' }),
);
export const allDigits = known(formatter({ maximumSignificantDigits: 15 }));
export const percent = known((share) => {
  if (share > 0 && share < 0.001) return '<0.1%';
  return `${(100 * share).toFixed(share > 0 && share < 0.1 ? 1 : 0)}%`;
});

export const bytes = known((value) => {
  const units = ['B', 'kB', 'MB', 'GB', 'TB', 'PB'];
  let unit = 0;
  while (value >= 1000 * 1024 ** unit && unit < units.length - 1) unit++;
  return `${threeDigits(value / 1024 ** unit)} ${units[unit]}`;
});

export const duration = known((ms) => {
  if (ms <= 0) return '0 ms';
  if (ms < 1) return `${threeDigits(ms * 1000)} µs`;
  if (ms < 1000) return `${threeDigits(ms)} ms`;
  if (ms < 60_000) return `${threeDigits(ms / 1000)} s`;
  const seconds = Math.floor(ms / 1000);
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (hours === 0) return `${minutes} min ${seconds % 60} s`;
  return hours < 24 ? `${hours} h ${minutes % 60} min` : `${Math.floor(hours / 24)} d ${hours % 24} h`;
});

export const ago = known((time) => {
  const ms = Date.now() - time;
  return ms < 1000 ? 'just now' : `${duration(ms - (ms % 1000))} ago`;
});
// Swedish writes dates as ISO 8601 does.
export const moment = known((time) => new Date(time).toLocaleString('sv'));
export const clock = known((time) => new Date(time).toLocaleTimeString('sv'));
export const sentence = (text) => text.charAt(0).toUpperCase() + text.slice(1);
