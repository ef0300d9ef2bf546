import assert from 'node:assert/strict';
import { browser, open, see, submit } from './browser.mjs';

async function logIn(name, userAgent) {
  const page = await open('/', { userAgent });
  await page.locator('[name=user]').fill(name);
  await submit(page, 'Log in');
  await see(page, `Hello, ${name}.`);
  return page;
}

const [laptop, bob] = [await logIn('ada', 'Laptop'), await logIn('bob', 'Laptop of Bob')];
const devices = () => laptop.locator('li span').allTextContents();

for (const button of ['Log out there', 'Log out all other devices']) {
  const phone = await logIn('ada', '<b>Phone</b>');
  await laptop.goto('/devices');
  assert.deepEqual(await devices(), ['Laptop', '<b>Phone</b>']);
  await see(laptop, 'Laptop (this one)');
  await submit(laptop, button);
  assert.deepEqual(await devices(), ['Laptop']);
  await phone.reload();
  await see(phone, 'Log in');
}

await bob.reload();
await see(bob, 'Hello, bob.');
await browser.close();
