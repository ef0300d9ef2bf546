# Your settings for Holdfast on all three machines. 'holdfast setup' only adds the line of --framework.
# After a change, run the script 'apply' in this folder. Secrets belong into the folder 'secrets'.
#
# sessions.history: 24h
