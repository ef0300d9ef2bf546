import { chromium } from 'playwright-core';

export const browser = await chromium.launch({ executablePath: '/usr/bin/chromium' });

// Each page has cookies of its own.
export async function open(path, options) {
  const page = await browser.newPage({ baseURL: process.argv[2], ...options });
  page.setDefaultTimeout(180_000);
  await page.goto(path);
  return page;
}

export const copy = async (page) => open('/', { storageState: await page.context().storageState() });
export const see = (page, text) => page.getByText(text).first().waitFor();
export const submit = (page, name) => Promise.all([page.waitForEvent('load'), page.getByRole('button', { name }).first().click()]);
