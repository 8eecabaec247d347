/** The Svelte compiler options for svelte-check and editors. vite.config.ts passes the same options to the plugin. */
export default { compilerOptions: { runes: true } };
