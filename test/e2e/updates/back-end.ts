import { createServer } from 'node:http';

/*
 * back-end.ts VERSION: a web server on port 8080 that answers with its version after 20 ms, and cuts its requests when it is
 * stopped. Three versions are broken: `exits` never starts, `errors` answers with status 500, `dies` ends after 2 s.
 */

const [version = ''] = process.argv.slice(2);
if (version === 'exits') throw new Error('this version does not start');
if (version === 'dies') setTimeout(() => process.exit(1), 2000);

createServer((_request, response) => {
  response.statusCode = version === 'errors' ? 500 : 200;
  setTimeout(() => response.end(`${version}\n`), 20);
}).listen(8080);
