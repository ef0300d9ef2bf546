import assert from 'node:assert/strict';
import { browser, copy, open, see, submit } from './browser.mjs';

async function logIn(userAgent) {
  const page = await open('/login', { userAgent });
  await page.getByLabel('Name').fill('ada');
  await submit(page, 'Log in');
  await page.getByText('Add an item').click();
  await see(page, 'Hello, ada. Items in your cart: 1.');
  return page;
}

const laptop = await logIn('Laptop');
const devices = async () => (await laptop.locator('td:first-child').allTextContents()).sort();

for (const [button, left] of [['Log out there', ['Laptop']], ['Log out all other devices', ['Laptop']], ['Log out everywhere', []]]) {
  const phone = await logIn('<b>Phone</b>');
  await laptop.goto('/devices');
  assert.deepEqual(await devices(), ['<b>Phone</b>', 'Laptop']);
  await submit(laptop, button);
  assert.deepEqual(await devices(), left);
  await see(phone, 'Log in'); // without a new request
}

const tablet = await logIn('Tablet');
const thief = await copy(tablet);
await see(thief, 'Hello, ada.');
await tablet.goto('/devices');
await submit(tablet, 'Log out here');
await thief.reload();
await see(thief, 'Log in');
await browser.close();
