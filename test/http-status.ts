import { get } from 'node:http';

/** The status code of a GET with headers that `fetch` does not let a program set, such as `host`. */
export function statusCodeOf(
  url: string,
  headers: Readonly<Record<string, string>>,
): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    get(url, { headers, agent: false }, (response) => resolve(response.resume().statusCode)).on(
      'error',
      reject,
    );
  });
}
