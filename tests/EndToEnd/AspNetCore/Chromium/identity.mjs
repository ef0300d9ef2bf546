import assert from 'node:assert/strict';
import { browser, copy, open, see, submit } from './browser.mjs';

const [Email, first, second] = ['ada@example.org', 'First-passw0rd', 'Second-passw0rd'];
const withoutHoldfast = new URL(process.argv[3]).origin; // the same site; cookies ignore the port
const user = await open('/');

async function send(form, fields, button, site = '') {
  await user.goto(`${site}/Identity/Account/${form}`);
  for (const [name, value] of Object.entries(fields)) {
    await user.fill(`#Input_${name}`, value);
  }
  await submit(user, button);
}

async function isLoggedIn(page) {
  assert.equal((await page.goto('/')).status(), 200);
  return (await page.content()).includes(Email);
}

await send('Register', { Email, Password: first, ConfirmPassword: first }, 'Register');
await user.click('#confirm-link');
await see(user, 'Thank you');

await send('Login', { Email, Password: first }, 'Log in', withoutHoldfast);
const oldCookie = await open(withoutHoldfast, { storageState: await user.context().storageState() });
assert.ok(await isLoggedIn(user));
await submit(user, 'Logout');
assert.equal(await isLoggedIn(oldCookie), false);

await send('Login', { Email, Password: first }, 'Log in');
const beforeChange = await copy(user);
assert.ok(await isLoggedIn(beforeChange));

await send('Manage/ChangePassword', { OldPassword: first, NewPassword: second, ConfirmPassword: second }, 'Update password');
assert.deepEqual([await isLoggedIn(user), await isLoggedIn(beforeChange)], [true, false]);

const beforeLogout = await copy(user);
await submit(user, 'Logout');
assert.equal(await isLoggedIn(beforeLogout), false);
await send('Login', { Email, Password: second }, 'Log in');
assert.deepEqual([await isLoggedIn(user), await isLoggedIn(beforeLogout)], [true, false]);
await browser.close();
