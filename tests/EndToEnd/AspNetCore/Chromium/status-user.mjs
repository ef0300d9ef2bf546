// Arguments: the address of the status page, the id of a user, and a token.
import assert from 'node:assert/strict';
import { browser, open, see } from './browser.mjs';

const [user, token] = process.argv.slice(3);
const page = await open('/');
page.on('dialog', (dialog) => dialog.accept());
await page.getByText('Find a user').click();
await page.getByLabel('Id', { exact: true }).fill(user);

for (const [given, answer] of [['wrong', 'This needs a token'], [token, '(<img src=x>): Started at']]) {
  await page.getByLabel('Token').fill(given);
  await page.getByRole('button', { name: 'Find' }).click();
  await see(page, answer);
}

assert.equal(await page.locator('#answer :is(img, i)').count(), 0);
await page.getByRole('button', { name: `End all sessions of ${user}` }).click();
await see(page, 'Ended sessions: 1.');
await see(page, 'by an operator');
await browser.close();
