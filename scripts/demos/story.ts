/** What the real and the simulated demo share: the file of README, and how late its service is. */
export const config = `version: 1
prerequisites:
  - mystore.service
  - tcp: 127.0.0.1:7000
`;
export const lateSeconds = 8;
export const story = `mystore.service is ${lateSeconds} s late, and the first start of corosync fails`;

export function printTitle(text: string): void {
  console.log(`\n== ${text}\n`);
}
